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
  # The quick tier, as a new contributor runs it, without root.
  maven:
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    steps:
      - name: Allow user namespaces
        run: sudo sysctl kernel.apparmor_restrict_unprivileged_userns=0
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
          cache: maven
      - uses: stCarolas/setup-maven@v5
        with:
          maven-version: 3.10.3
      - run: mvn --batch-mode --no-transfer-progress verify
      - if: failure()
        uses: actions/upload-artifact@v7
        with:
          name: test-reports-maven
          path: '**/target/surefire-reports'

  client-zip:
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
          cache: maven
      - uses: stCarolas/setup-maven@v5
        with:
          maven-version: 3.10.3
      - run: sudo apt-get update && sudo apt-get install -y --no-install-recommends gcc-mingw-w64-x86-64-win32
      - run: ./package --client target/client
      - uses: actions/upload-artifact@v7
        with:
          name: client
          path: target/client
          if-no-files-found: error

  # These runners can't host a node, so they check the launchers and the platform code.
  client:
    needs: client-zip
    strategy:
      fail-fast: false
      matrix:
        include:
          - {runner: windows-2025, launcher: millrace.cmd}
          - {runner: windows-2025, launcher: millrace.exe}
          - {runner: macos-15, launcher: millrace}
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 10
    defaults:
      run:
        shell: bash
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
      - uses: actions/download-artifact@v7
        with:
          name: client
      - run: unzip -q millrace-client-*.zip && mv millrace-client-*/ client
      - name: Check the launcher
        run: |
          client/${{ matrix.launcher }} help compress
          if client/${{ matrix.launcher }} help 心電図 2> error; then exit 1; fi
          grep 心電図 error
      - name: Check file names, permissions and measurements
        run: >
          java --enable-native-access=ALL-UNNAMED -cp client/lib/millrace-node.jar
          testing/system-tests/src/test/java/dev/millrace/system/clients/PlatformCheck.java

  # The linters with the slow tier, and the twelve slices of the full tier.
  check:
    strategy:
      fail-fast: false
      matrix:
        part: [slow, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12]
    uses: ./.github/workflows/check.yml
    with:
      part: ${{ matrix.part }}
      options: ${{ matrix.part == 'slow' && '--lint --slow --no-quick' || format('--slice {0}', matrix.part) }}
