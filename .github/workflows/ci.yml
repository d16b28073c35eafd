# One job for each part and share of .ci/run. This file was checked with actionlint, but has not run on GitHub.
name: CI

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  list:
    runs-on: ubuntu-24.04
    outputs:
      parts: ${{ steps.list.outputs.parts }}
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
      - id: list
        shell: bash # with pipefail
        run: .ci/run --list | jq -Rnr '"parts=\([inputs])"' >>"$GITHUB_OUTPUT"

  part:
    needs: list
    name: ${{ matrix.part }}
    # Its image has Maven, Node.js, Chromium, helm and Docker.
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    strategy:
      fail-fast: false
      matrix:
        part: ${{ fromJSON(needs.list.outputs.parts) }}
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0 # tests take charts and manifests from earlier releases, and .ci/shell-lint compares with one
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: | # the last one builds; the client is also tested on the first
            17
            25
          cache: maven
      - uses: actions/setup-go@v6
        with:
          go-version: '1.26'
          cache: false
      - name: Install micromamba, with which .ci/s3 gets a MinIO server and .ci/shell-lint ShellCheck
        uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
      - name: Update the lists of packages, from which .ci/promtool gets promtool
        run: sudo apt-get update
      - name: Install k3s, which has an ingress controller and a StorageClass
        if: startsWith(matrix.part, 'e2e') || matrix.part == 'on-kubernetes'
        run: |
          curl -sfL https://get.k3s.io | INSTALL_K3S_CHANNEL=v1.34 sh -s - --write-kubeconfig-mode 644
          echo 'KUBECONFIG=/etc/rancher/k3s/k3s.yaml' >>"$GITHUB_ENV"
          echo 'E2E_LOAD=sudo k3s ctr images import' >>"$GITHUB_ENV"
      - run: .ci/run ${{ matrix.part }}
      - name: Keep the logs and reports of a failure
        if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: part-${{ strategy.job-index }}
          path: target/ci
