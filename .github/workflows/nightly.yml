# Each part of .ci/full on a machine of its own. Two parts also run on the oldest Kubernetes that Kvorum allows.
# This file was checked with actionlint, but has not run on GitHub.
name: Nightly

on:
  schedule:
    - cron: '17 1 * * *'
  workflow_dispatch:

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}

jobs:
  list:
    runs-on: ubuntu-24.04
    outputs:
      parts: ${{ steps.list.outputs.parts }}
    steps:
      - uses: actions/checkout@v5
      - id: list
        shell: bash # with pipefail
        # The first two parts break one of several machines, and a runner's Kubernetes has only one. The others need root.
        run: .ci/full --list | grep -vxE 'e2e-(machines|zones)|surroundings|systemd' | jq -Rnr '"parts=\([inputs])"' >>"$GITHUB_OUTPUT"

  full:
    needs: list
    name: ${{ matrix.part }}${{ matrix.kubernetes == 'oldest' && ' (oldest Kubernetes)' || '' }}
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    strategy:
      fail-fast: false
      matrix:
        part: ${{ fromJSON(needs.list.outputs.parts) }}
        kubernetes: [supported]
        include:
          - {part: live, kubernetes: oldest}
          - {part: e2e-ready, kubernetes: oldest}
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0 # the upgrade tests build the last release
      - uses: ./.github/actions/tools
      - if: startsWith(matrix.part, 'e2e-')
        uses: ./.github/actions/k3s
        with:
          release: ${{ matrix.kubernetes }}
      - if: matrix.part == 'switch'
        run: sudo apt-get install -y haproxy
      - if: matrix.part != 'power-loss'
        env:
          K3S_RELEASE: ${{ matrix.kubernetes }} # for the parts live and k3s, which start k3s in a container
        run: .ci/full ${{ matrix.part }}
      - if: matrix.part == 'power-loss' # it mounts file systems
        run: |
          sudo apt-get install -y xfsprogs
          sudo --preserve-env env "PATH=$PATH" unshare --mount .ci/full power-loss
      - name: Keep the logs and reports of a failure
        if: failure()
        uses: actions/upload-artifact@v7
        with:
          name: ${{ matrix.part }}-${{ strategy.job-index }}
          path: target/full
