# The gate, .ci/run, in five jobs. A sixth job repeats its part on-kubernetes on the oldest Kubernetes that Kvorum allows.
# This file was checked with actionlint, but has not run on GitHub.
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
  gate:
    name: ${{ matrix.parts }}${{ matrix.kubernetes == 'oldest' && ' (oldest Kubernetes)' || '' }}
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    strategy:
      fail-fast: false
      matrix:
        parts: # PartsTest checks that each part stands here once
          - verify
          - lint clients
          - unit simulation
          - processes try-it
          - on-kubernetes
        kubernetes: [supported]
        include:
          - {parts: on-kubernetes, kubernetes: oldest}
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0 # tests take files from earlier releases
      - uses: ./.github/actions/tools
      - if: contains(matrix.parts, 'on-kubernetes')
        uses: ./.github/actions/k3s
        with:
          release: ${{ matrix.kubernetes }}
      - run: .ci/run ${{ matrix.parts }}
      - name: Keep the logs and reports of a failure
        if: failure()
        uses: actions/upload-artifact@v7
        with:
          name: gate-${{ strategy.job-index }}
          path: target/ci
