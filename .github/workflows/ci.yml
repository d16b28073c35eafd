# The gate, .ci/run, in five jobs. This file was checked with actionlint, but has not run on GitHub.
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
    name: ${{ matrix.parts }}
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
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0 # tests take files from earlier releases, and .ci/shell-lint compares with one
      - uses: ./.github/actions/tools
        with:
          kubernetes: ${{ contains(matrix.parts, 'on-kubernetes') }}
      - run: .ci/run ${{ matrix.parts }}
      - name: Keep the logs and reports of a failure
        if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: gate-${{ strategy.job-index }}
          path: target/ci
