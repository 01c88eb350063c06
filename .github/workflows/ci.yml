# All checks are in .ci/run, which also runs locally.
name: ci
on:
  push:
    branches: [main]
  pull_request:
  workflow_call:
permissions:
  contents: read
concurrency:
  group: ci-${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: ${{ github.ref != 'refs/heads/main' }}
jobs:
  verify:
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    steps:
    - uses: actions/checkout@v4
      with: {persist-credentials: false}
    - uses: actions/setup-go@v5
      id: go
      with: {go-version: "1.26", check-latest: true, cache-dependency-path: "**/go.sum"}
    - name: Cache the control plane
      uses: actions/cache@v4
      with:
        path: ~/.cache/dashpot/bin
        key: control-plane-${{ steps.go.outputs.go-version }}-${{ hashFiles('test/e2e/build/*/go.*', 'test/e2e/binaries/*.go') }}
    - name: Cache the linter's results
      uses: actions/cache@v4
      with:
        path: ~/.cache/golangci-lint
        key: lint-${{ steps.go.outputs.go-version }}-${{ hashFiles('**/go.sum', '.golangci.yml') }}
    - run: .ci/run
    - if: always()
      uses: actions/upload-artifact@v4
      with: {name: logs, path: bin/logs}
  # A new advisory must not block unrelated changes.
  vulnerabilities:
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    continue-on-error: true
    steps:
    - uses: actions/checkout@v4
      with: {persist-credentials: false}
    - uses: actions/setup-go@v5
      with: {go-version: "1.26", check-latest: true, cache-dependency-path: "**/go.sum"}
    - run: make vuln
