name: Install Go, Python, Node.js and Maven
description: The image of the runner has other versions of them. Java must be installed before.

runs:
  using: composite
  steps:
    - uses: actions/setup-go@v6
      with:
        go-version: '1.27'
        cache: false
    - uses: actions/setup-python@v6
      with:
        python-version-file: clients/python/tests/servers/.python-version
    - uses: actions/setup-python@v6 # the last one becomes python3
      with:
        python-version-file: .python-version
    - uses: actions/setup-node@v5
      with:
        node-version: 26
    - name: Let the Maven of the runner fetch the one that the build needs
      shell: bash
      working-directory: ${{ runner.temp }}
      run: |
        mvn -B -q dependency:3.11.0:unpack -Dartifact=org.apache.maven:apache-maven:3.10.3:tar.gz:bin -DoutputDirectory=.
        echo "$PWD/apache-maven-3.10.3/bin" >>"$GITHUB_PATH"
