# Publishes a tag after all checks pass. See docs/development/release.md.
name: release
on:
  push:
    tags: ["v*"]
permissions:
  contents: read
env:
  SCALER_HOST: "1"
  REGISTRY: ghcr.io/${{ github.repository_owner }}
jobs:
  ci:
    uses: ./.github/workflows/ci.yml
  metadata:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
    - uses: actions/checkout@v4
      with: {persist-credentials: false}
    - uses: actions/setup-go@v5
      with: {go-version: "1.26", check-latest: true, cache-dependency-path: "**/go.sum"}
    - name: The tag is in the changelog and the chart
      run: go run -C tools/release ./notes "$GITHUB_REF_NAME"
    - name: Licences are current
      run: make licenses && git diff --exit-code
  vulnerabilities:
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    steps:
    - uses: actions/checkout@v4
      with: {persist-credentials: false}
    - uses: actions/setup-go@v5
      with: {go-version: "1.26", check-latest: true, cache-dependency-path: "**/go.sum"}
    - run: make vuln
  publish:
    needs: [ci, metadata, vulnerabilities]
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    permissions:
      contents: write # the release
      packages: write # images and the chart
      id-token: write # who built them
      attestations: write
    steps:
    - uses: actions/checkout@v4
      with:
        fetch-depth: 0 # the go command looks for the tag
        persist-credentials: false
    - uses: actions/setup-go@v5
      with: {go-version: "1.26", check-latest: true, cache: false} # nothing that another run has left
    - name: Build the images
      run: mkdir -p bin && make image >bin/images.txt && cat bin/images.txt
    - name: Write the SBOMs
      run: make sbom
    - name: Package the chart
      run: helm package charts/dashpot --destination bin/chart
    # A run that failed halfway may be run again. What it has pushed has the same content.
    - name: Refuse to publish under a name twice
      env:
        TOKEN: ${{ github.token }}
      run: |
        crane() { go tool -modfile=tools/release/go.mod crane "$@"; }
        echo "$TOKEN" | crane auth login ghcr.io --username "$GITHUB_ACTOR" --password-stdin
        for program in scaler adapter scalerhost; do
          built=$(grep "/$program " bin/images.txt)
          published=$(crane digest "$REGISTRY/$program:${GITHUB_REF_NAME#v}") || continue # nothing of that name
          if [ "$published" != "${built##* }" ]; then
            echo "::error::$program:${GITHUB_REF_NAME#v} is $published already, and this is ${built##* }: take a new version"
            exit 1
          fi
        done
        echo "$TOKEN" | helm registry login ghcr.io --username "$GITHUB_ACTOR" --password-stdin
        mkdir -p bin/published
        if helm pull "oci://$REGISTRY/charts/dashpot" --version "${GITHUB_REF_NAME#v}" --destination bin/published; then
          diff <(tar -xzOf bin/published/*.tgz) <(tar -xzOf bin/chart/*.tgz) # packages have times in them
          mv bin/published/*.tgz bin/chart/
          touch bin/published/chart
        fi
    - name: Push the images
      id: push
      env:
        TOKEN: ${{ github.token }}
      run: |
        crane() { go tool -modfile=tools/release/go.mod crane "$@"; }
        echo "$TOKEN" | crane auth login ghcr.io --username "$GITHUB_ACTOR" --password-stdin
        for program in scaler adapter scalerhost; do
          reference=$(crane push "bin/image/$program" "$REGISTRY/$program:${GITHUB_REF_NAME#v}")
          echo "$program=${reference#*@}" >>"$GITHUB_OUTPUT"
          echo "* \`$reference\`" >>bin/images.md
        done
    - name: Attest the scaler
      uses: actions/attest-build-provenance@v2
      with:
        subject-name: ${{ env.REGISTRY }}/scaler
        subject-digest: ${{ steps.push.outputs.scaler }}
    - name: Attest the adapter
      uses: actions/attest-build-provenance@v2
      with:
        subject-name: ${{ env.REGISTRY }}/adapter
        subject-digest: ${{ steps.push.outputs.adapter }}
    - name: Attest the scaler host
      uses: actions/attest-build-provenance@v2
      with:
        subject-name: ${{ env.REGISTRY }}/scalerhost
        subject-digest: ${{ steps.push.outputs.scalerhost }}
    - name: Push the chart
      env:
        TOKEN: ${{ github.token }}
      run: |
        test -e bin/published/chart && exit
        echo "$TOKEN" | helm registry login ghcr.io --username "$GITHUB_ACTOR" --password-stdin
        helm push bin/chart/*.tgz "oci://$REGISTRY/charts"
    - name: Publish the release
      env:
        GH_TOKEN: ${{ github.token }}
      run: |
        { go run -C tools/release ./notes "$GITHUB_REF_NAME"; printf '\n### Images\n\n'; cat bin/images.md; go version; } >bin/notes.md
        prerelease=()
        case "$GITHUB_REF_NAME" in *-*) prerelease=(--prerelease) ;; esac
        gh release create "$GITHUB_REF_NAME" --verify-tag --notes-file bin/notes.md "${prerelease[@]}" \
          bin/sbom/*.cdx.json bin/chart/*.tgz THIRD_PARTY_LICENSES.md
