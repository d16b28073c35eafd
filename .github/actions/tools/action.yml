name: Install the tools of the tests
description: The image of the runner has Chromium, helm and Docker. This action adds the rest.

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
    - uses: ./.github/actions/languages
    - name: Install micromamba, with which .ci/s3 gets a MinIO server and .ci/shell-lint ShellCheck
      uses: mamba-org/setup-micromamba@v3
      with:
        init-shell: none
    - name: Update the lists of packages, from which .ci/promtool gets promtool
      shell: bash
      run: sudo apt-get update
