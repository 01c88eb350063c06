# Needs Go, git and make. The race detector of `make test` also needs a C compiler.

GO ?= go

# One set of flags everywhere: each other set compiles the Kubernetes libraries again.
# `make lint` runs vet.
export GOFLAGS := $(shell $(GO) env GOFLAGS) -trimpath -vet=off
export CGO_ENABLED = 0
export GOGC = 400
# Third-party programs compile faster without inlining and debug information.
# test/e2e/binaries uses the same flags.
QUICK := '-gcflags=all=-l -dwarf=false' -gcflags=std=

TOOLS := $(CURDIR)/bin/tools
MODULES := . scalerhost test/brokers test/conformance test/chart test/chart/crds test/jobs/testdata/asynq tools/lint tools/release
LINT := $(TOOLS)/golangci-lint run --build-tags e2e,bench

DASHPOT_HELM ?= $(TOOLS)/helm
FUZZTIME ?= 60s
BENCH ?= .
# Set to 1 to include the scaler host in image, image-push, sbom and vuln.
SCALER_HOST ?=
IMAGE = $(if $(SCALER_HOST),$(GO) run ./licenses -scaler-host &&) $(GO) run ./image $(if $(SCALER_HOST),-scaler-host)
SUITES ?= e2e native quickstart coexistence sharing image
# Includes the first build of the control plane.
E2E_TIMEOUT ?= 90m
E2E = $(GO) test -tags e2e -count 1 -parallel 256 -timeout $(E2E_TIMEOUT)
CALCULATIONS ?= 20000000
RECONCILES ?= 10000000
# Check an unreachable replica count with every metric value (full) or the extremes (ends).
ENCODE ?= full
# file:///DIR selects a local copy.
VULNDB ?= https://vuln.go.dev
REDIS_COMPAT ?= $(HOME)/.cache/dashpot/redis-compat
REDIS_SERVERS ?= $(REDIS_COMPAT)/redis/bin/redis-server $(REDIS_COMPAT)/valkey/bin/valkey-server

.DEFAULT_GOAL := help
.PHONY: $(shell sed -n 's/^\([a-z0-9-]*\):.*/\1/p' Makefile)

help:
	@awk -F ':.*## ' '/^##@/ { print substr($$0, 5) } /^[a-z0-9-]+:.*## / { printf "  %-20s %s\n", $$1, $$2 }' Makefile

##@ Build and run

demo: ## Show a queue scaling a workload from zero and back, in this terminal
	@echo "Compiling. The first run takes a few minutes."
	@$(GO) run ./cmd/demo

build: ## Build the programs into bin/
	$(GO) build -o bin/ ./cmd/...

cli: ## Build only bin/dashpot
	$(GO) build -o bin/ ./cmd/dashpot

cluster: ## Run a local control plane with KEDA, Redis and Dashpot until Ctrl-C
	@echo "Compiling. The first run builds Kubernetes and KEDA: about 30 minutes on two cores."
	@$(GO) build -ldflags=-w -o bin/cluster ./test/e2e/cmd/cluster
	@bin/cluster $(ARGS)

image: ## Build the linux/amd64 and linux/arm64 images into bin/image
	@cd tools/release && $(IMAGE)

image-push: ## Build the images, push them to REGISTRY and print the Helm values
	@cd tools/release && $(IMAGE) -push -registry '$(REGISTRY)' -tag '$(TAG)' -platforms '$(or $(PLATFORMS),linux/$(shell $(GO) env GOARCH))'

##@ Edit

fmt: $(TOOLS)/golangci-lint ## Format the source
	$< fmt

generate: $(TOOLS)/controller-gen ## Generate the CRD and the deep-copy code
	$< object crd paths=./pkg/apis/... output:crd:dir=charts/dashpot/crds

docs: ## Generate the reference tables and pictures in docs/
	$(GO) run ./tools/docgen

##@ Checks that CI runs

# These packages have no concurrent code, and the race detector slows them tenfold.
SEQUENTIAL := pkg/algorithm pkg/activation pkg/decision pkg/policy pkg/source/internal/cron internal/simulate internal/trace internal/migrate internal/archtest test/compat tools/docgen
test: ## Run the unit and integration tests with the race detector
	$(GO) test $(addprefix ./,$(SEQUENTIAL))
	CGO_ENABLED=1 GORACE=atexit_sleep_ms=0 $(GO) test -race -gcflags=all=-dwarf=false '-gcflags=k8s.io/...=-l -dwarf=false' -p 6 \
		$$($(GO) list ./... | grep -v $(SEQUENTIAL:%=-e '/%$$'))
	cd tools/release && $(GO) test ./...

lint: $(TOOLS)/golangci-lint $(TOOLS)/actionlint ## Run the linters, including vet and gofmt
	$(LINT)
	cd tools/release && $(LINT)
	cd test/conformance && GOFLAGS="$$GOFLAGS $(QUICK)" $(LINT)
	cd test/chart && GOFLAGS="$$GOFLAGS $(QUICK)" $(LINT)
	$(TOOLS)/actionlint

lint-web: bin/web/package.json ## Type-check and lint the scripts of the web page (needs npm)
	bin/web/node_modules/.bin/tsc --checkJs --noEmit -p tools/web
	bin/web/node_modules/.bin/oxlint -c tools/web/oxlint.json internal/chart/static internal/web/static
	cd internal/chart/third_party/uplot && for file in uPlot.*; do cmp $$file $(CURDIR)/bin/web/node_modules/uplot/dist/$$file || exit; done

verify: lint $(TOOLS)/controller-gen ## Lint, and check that go.mod and generated files are current
	for module in $(MODULES); do $(GO) -C $$module mod tidy -diff || exit; done
	rm -rf bin/generated
	$(TOOLS)/controller-gen object crd paths=./pkg/apis/... output:crd:dir=bin/generated/crds output:object:dir=bin/generated
	diff -ru charts/dashpot/crds bin/generated/crds
	diff -u pkg/apis/v1alpha1/zz_generated.deepcopy.go bin/generated

conformance-sample: ## Compare the algorithm with the HPA controller on a sample of inputs
	cd test/conformance && $(GO) test $(QUICK) -count 1 . -calculations 200000 -reconciles 100000

e2e-build: $(DASHPOT_HELM) ## Build and cache the control plane and Helm
	$(GO) run ./test/e2e/cmd/cluster --build-only

lint-brokers: $(TOOLS)/golangci-lint ## Lint the scaler host and its tests, which compiles KEDA
	cd scalerhost && GOFLAGS="$$GOFLAGS $(QUICK)" $(LINT)
	cd test/brokers && $(LINT)

e2e: ## Run the end-to-end tests (SUITES selects directories of test/, ARGS adds flags)
	$(E2E) -p 2 $(addprefix ./test/,$(SUITES)) $(ARGS)

chart-test: $(DASHPOT_HELM) ## Render the chart and install it into a real API server
	cd test/chart && DASHPOT_HELM=$< $(E2E) $(QUICK) -parallel 4 . $(ARGS)

test-browser: ## Test the web page in headless Chromium (installs it with apt-get if it is missing)
	sudo=$$([ $$(id -u) = 0 ] || echo sudo); command -v chromium >/dev/null && command -v chromedriver >/dev/null || \
		{ $$sudo apt-get update && $$sudo apt-get install -y --no-install-recommends chromium chromium-driver; }
	$(E2E) ./test/browser $(ARGS)

##@ Checks on demand

e2e-full: ## Run e2e with its slow variants, then image-test
	E2E_FULL=1 $(MAKE) e2e
	$(MAKE) image-test

e2e-compat: ## Run the main scenarios on Kubernetes 1.30 with KEDA 2.16 (needs micromamba)
	E2E_CONTROL_PLANE=oldest $(E2E) -run TestScenarios ./test/e2e $(ARGS)

image-test: ## Check reproducible builds for all platforms, and the Dockerfile
	$(E2E) ./test/image -full

test-brokers: ## Test the scaler host on RabbitMQ, PostgreSQL, NATS, kfake and goaws
	cd scalerhost && $(GO) test $(QUICK) ./internal/host
	cd test/brokers && $(GO) test -count 1 -timeout $(E2E_TIMEOUT) . $(ARGS)

test-redis-compat: $(REDIS_SERVERS) ## Test on Redis 6.2 and Valkey (needs micromamba or REDIS_SERVERS)
	for server in $(abspath $^); do \
		$$server --version && DASHPOT_REDIS_SERVER=$$server $(GO) test -count 1 ./pkg/store/redisstore ./pkg/source/... || exit; \
	done

JOB_PACKAGES := ruby ruby-sidekiq python3-celery python3-redis python3-rq
test-jobs: ## Test the job queue sources with the real libraries (installs them with apt-get and npm)
	packages="$(JOB_PACKAGES) $$(command -v npm >/dev/null || echo npm)"; sudo=$$([ $$(id -u) = 0 ] || echo sudo); \
	dpkg -s $$packages >/dev/null 2>&1 || { $$sudo apt-get update && $$sudo apt-get install -y --no-install-recommends $$packages; }
	mkdir -p bin/jobs && cp test/jobs/testdata/package.json bin/jobs
	cd bin/jobs && npm install --ignore-scripts --omit=optional --no-audit --no-fund
	NODE_PATH=$(CURDIR)/bin/jobs/node_modules $(E2E) ./test/jobs $(ARGS)

conformance: ## Run the full comparison with the HPA controller and check its coverage
	cd test/conformance && $(GO) test $(QUICK) -v -count 1 -timeout 90m . -calculations $(CALCULATIONS) -reconciles $(RECONCILES) -encode $(ENCODE)
	@mkdir -p bin
	cd test/conformance && $(GO) test $(QUICK) -count 1 -coverprofile ../../bin/conformance.cover \
		-coverpkg 'k8s.io/kubernetes/pkg/controller/podautoscaler/...' -run 'TestReconciles|TestCalculations' . -calculations 100000 -reconciles 100000
	cd test/conformance && $(GO) run ./cmd/coverage ../../bin/conformance.cover

chaos: ## Inject Redis, network and process faults and check every response
	$(GO) run ./test/chaos $(ARGS)

mutants: ## Run mutation tests on the decision and state code
	$(GO) run ./test/mutants $(ARGS)

# go test fuzzes one target at a time, and by default spends most of it minimizing inputs.
fuzz: ## Run every fuzz target for FUZZTIME (60s)
	@set -e; packages=$$($(GO) list ./...); for package in $$packages; do \
		tests=$$($(GO) test -list '^Fuzz' $$package); \
		for target in $$(echo "$$tests" | grep '^Fuzz'); do \
			echo "$$package $$target"; \
			$(GO) test -run '^$$' -fuzz "^$$target\$$" -fuzztime $(FUZZTIME) -fuzzminimizetime 5x $$package; \
		done; \
	done

bench bench-cluster soak: GOGC = 100

bench: ## Run all benchmarks, or those of test/bench that match BENCH
	$(GO) test -tags e2e -run '^$$' -bench '$(BENCH)' -skip Soak -benchtime 1x ./test/bench $(ARGS)
ifeq ($(BENCH),.)
	cd test/conformance && $(GO) test -run '^$$' -bench Step .
	$(MAKE) bench-cluster
endif

bench-cluster: ## Compare activation latency and adapter throughput with an optimized KEDA
	E2E_CONTROL_PLANE=optimized $(E2E) -tags e2e,bench -v -run TestActivationLatency ./test/e2e
	E2E_CONTROL_PLANE=optimized $(E2E) -tags e2e,bench -v ./test/native/throughput -turn 5s

soak: ## Create and delete triggers for 30 minutes and check for leaks
	$(GO) test -tags e2e -v -run '^$$' -bench Soak -benchtime 1x ./test/bench $(ARGS)

##@ Release

sbom: $(TOOLS)/cyclonedx-gomod ## Write an SBOM for each program into bin/sbom
	@mkdir -p bin/sbom
	for program in scaler adapter; do \
		$< app -json -licenses -std -main cmd/$$program -output bin/sbom/$$program.cdx.json . || exit; \
	done
	$(if $(SCALER_HOST),$< app -json -licenses -std -output bin/sbom/scalerhost.cdx.json scalerhost)

licenses: ## Update THIRD_PARTY_LICENSES.md
	cd tools/release && $(GO) run ./licenses

vuln: $(TOOLS)/govulncheck ## Check the programs against the Go vulnerability database
	$(if $(SCALER_HOST),$< -C scalerhost -db $(VULNDB) .)
	$< -db $(VULNDB) ./cmd/scaler ./cmd/adapter

# `go tool` ignores build flags, so the tools are built from the go.mod that pins them.
$(TOOLS)/golangci-lint $(TOOLS)/controller-gen: tools/lint/go.mod
$(TOOLS)/actionlint $(TOOLS)/cyclonedx-gomod $(TOOLS)/govulncheck: tools/release/go.mod
$(TOOLS)/helm: test/chart/go.mod
$(TOOLS)/%:
	cd $(<D) && $(GO) build $(QUICK) -ldflags=-s -o $@ $$($(GO) list tool | grep '/$*$$')

bin/web/package.json: tools/web/package.json
	mkdir -p $(@D) && cp $< $@
	cd $(@D) && npm install --ignore-scripts --no-audit --no-fund || { rm package.json; exit 1; }

$(REDIS_COMPAT)/redis/bin/redis-server:
	micromamba create -qy -p $(REDIS_COMPAT)/redis --override-channels -c conda-forge redis-server=6.2
$(REDIS_COMPAT)/valkey/bin/valkey-server:
	micromamba create -qy -p $(REDIS_COMPAT)/valkey --override-channels -c conda-forge valkey-server
