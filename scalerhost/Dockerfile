# Builds the scaler host on a base image of your choice. Run it from the repository root:
#
#	docker build -f scalerhost/Dockerfile .
#
# `make image SCALER_HOST=1` builds the same binary without Docker.
ARG BUILDER=docker.io/library/golang:1.26
ARG BASE=gcr.io/distroless/static-debian12:nonroot

FROM --platform=${BUILDPLATFORM} ${BUILDER} AS build
WORKDIR /src
COPY . .
RUN go run -C tools/release ./licenses -scaler-host
ARG TARGETOS
ARG TARGETARCH
# The flags are those of tools/release/image.
RUN CGO_ENABLED=0 GOOS=${TARGETOS} GOARCH=${TARGETARCH} GOFLAGS= \
    go build -C scalerhost -trimpath -buildvcs=true "-ldflags=-s -w" -o /scalerhost .

FROM ${BASE}
COPY --from=build /src/LICENSE /src/bin/licenses/THIRD_PARTY_LICENSES.md /licenses/
COPY --from=build /scalerhost /scalerhost
USER 65532:65532
EXPOSE 9091
ENTRYPOINT ["/scalerhost"]
