name: Install the tools of the tests
description: The image of the runner has Maven, Node.js, Python, Chromium, helm and Docker. This action adds the rest.

inputs:
  kubernetes:
    description: Whether to install k3s, which has an ingress controller and a StorageClass
    default: 'false'

runs:
  using: composite
  steps:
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
      shell: bash
      run: sudo apt-get update
    - name: Install k3s
      if: inputs.kubernetes == 'true'
      shell: bash
      run: |
        curl -sfL https://get.k3s.io | INSTALL_K3S_CHANNEL=v1.34 sh -s - --write-kubeconfig-mode 644
        {
          echo 'KUBECONFIG=/etc/rancher/k3s/k3s.yaml'
          echo 'E2E_LOAD=sudo k3s ctr images import'
          echo "E2E_HOST=$(hostname -I | cut -d' ' -f1)"
        } >>"$GITHUB_ENV"
