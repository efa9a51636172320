name: Run a stage
description: Installs the toolchains that .ci/run expects, runs one stage, and caches its downloads and builds.
inputs:
  stage:
    description: A stage of .ci/run, or nightly. Without it, the live suites take turns.
  entry:
    description: The entry of the nightly list.
  day:
    description: The weekday of that list.
runs:
  using: composite
  steps:
    - uses: actions/setup-node@v4
      with:
        node-version: 26
    - uses: actions/setup-go@v5
      with:
        go-version: '1.27'
        cache: false
    # Ubuntu lacks the keys that are needed to build the Debian image of the test hosts.
    - shell: bash
      run: sudo apt-get -qq update && sudo apt-get -qq -y install debian-archive-keyring
    # For prebuilt Kubernetes programs, Helm and llama.cpp.
    - uses: mamba-org/setup-micromamba@v2
    # A cache key may hold no comma, which the name of an entry can.
    - id: job
      shell: bash
      run: echo "name=${NAME//[^a-zA-Z0-9]/_}" >>"$GITHUB_OUTPUT"
      env:
        NAME: ${{ inputs.entry || inputs.stage || 'turns' }}
    - uses: actions/cache@v4
      with:
        path: ${{ runner.temp }}/npm-cache
        key: npm-${{ hashFiles('package-lock.json') }}
    - id: cache
      uses: actions/cache/restore@v4
      with:
        path: ${{ runner.temp }}/homeostat-cache
        key: builds-${{ steps.job.outputs.name }}-${{ hashFiles('examples/*/settings.sh', 'examples/*/build*', 'examples/jvm/**', 'test/servers/controllers/**') }}
        restore-keys: builds-${{ steps.job.outputs.name }}-
    # The end-to-end tests create network namespaces and start a kubelet, so they need root.
    - shell: bash
      run: |
        mkdir -p "$RUNNER_TEMP"/{homeostat,npm}-cache
        sudo env "PATH=$PATH" "HOMEOSTAT_CACHE=$RUNNER_TEMP/homeostat-cache" "npm_config_cache=$RUNNER_TEMP/npm-cache" \
          .ci/run ${STAGE:+"$STAGE"} ${ENTRY:+"$ENTRY" --day "$DAY"}
      env:
        STAGE: ${{ inputs.stage }}
        ENTRY: ${{ inputs.entry }}
        DAY: ${{ inputs.day }}
    - name: Make the caches and logs readable
      if: ${{ !cancelled() }}
      shell: bash
      run: sudo chown -R "$USER" "$RUNNER_TEMP"/{homeostat,npm}-cache out
    - uses: actions/upload-artifact@v4
      if: ${{ failure() }}
      with:
        name: logs-${{ steps.job.outputs.name }}-${{ github.run_attempt }}
        path: out/ci
    # Also after a failed test, or the next run would build everything again.
    - uses: actions/cache/save@v4
      if: ${{ !cancelled() && steps.cache.outputs.cache-hit != 'true' }}
      with:
        path: ${{ runner.temp }}/homeostat-cache
        key: ${{ steps.cache.outputs.cache-primary-key }}
