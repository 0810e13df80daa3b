name: Check

# The other workflows call this one to run ./check on a machine that meets every need of the tests.
on:
  workflow_call:
    inputs:
      part:
        description: A name for the uploaded reports
        type: string
        required: true
      options:
        description: The options of ./check
        type: string
        required: true
      minutes:
        description: The time limit
        type: number
        default: 90

permissions:
  contents: read

jobs:
  check:
    runs-on: ubuntu-24.04
    timeout-minutes: ${{ inputs.minutes }}
    # The tests need root, mounts, namespaces and the packages of Debian 12.
    container:
      image: debian:12
      options: --privileged --init
    defaults:
      run:
        shell: bash
    steps:
      # Ubuntu's AppArmor denies them to ordinary users, which also applies inside this container.
      - name: Allow user namespaces
        run: echo 0 > /proc/sys/kernel/apparmor_restrict_unprivileged_userns
      - name: Install git and Python
        run: apt-get -qq update && apt-get -qq install -y --no-install-recommends ca-certificates curl bzip2 git libatomic1 python3 zstd
      - uses: actions/checkout@v6
        with:
          fetch-depth: 0 # A test builds the last release from the history.
          persist-credentials: false
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
          check-latest: true
          cache: maven
      - uses: stCarolas/setup-maven@v5
        with:
          maven-version: 3.10.3
      - uses: actions/setup-node@v6
        with:
          node-version: 26
      - uses: mamba-org/setup-micromamba@v3
        with:
          micromamba-binary-path: /usr/local/bin/micromamba
          init-shell: none
      - uses: actions/cache@v5
        with:
          path: target/tools/data-????????
          key: data-${{ hashFiles('testing/data/files.txt') }}
      - name: Run the checks
        env:
          OPTIONS: ${{ inputs.options }}
        run: |
          git config --global --add safe.directory "$GITHUB_WORKSPACE"
          read -ra options <<< "$OPTIONS"
          data=$(testing/fetch data)
          ./check --install --strict --data "$data" "${options[@]}"
      - if: failure()
        uses: actions/upload-artifact@v7
        with:
          name: test-reports-${{ inputs.part }}
          path: |
            target/check
            testing/system-tests/target/cluster-logs
