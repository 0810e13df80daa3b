name: Release

on:
  push:
    tags: ['v[0-9]*']

permissions:
  contents: read

jobs:
  release-tier:
    uses: ./.github/workflows/check.yml
    with:
      part: release
      options: --release
      minutes: 240

  packages:
    needs: release-tier
    strategy:
      matrix:
        runner: [ubuntu-24.04, ubuntu-24.04-arm]
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
          check-latest: true
      - run: sudo apt-get update && sudo apt-get install -y --no-install-recommends gcc-mingw-w64-x86-64-win32
      - run: ./package target/dist
      - name: Check that the archive has the tag's version and runs a job
        run: |
          tar -C "$RUNNER_TEMP" --strip-components=1 -xzf target/dist/millrace-"${GITHUB_REF_NAME#v}"-linux-*.tar.gz
          MILLRACE_TRAINING=off "$RUNNER_TEMP/bin/millrace" run count README.md
      - uses: actions/upload-artifact@v7
        with:
          name: packages-${{ runner.arch }}
          path: target/dist
          if-no-files-found: error

  wheel:
    needs: release-tier
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - run: pipx run build --outdir target/dist clients/python
      - name: Check that the wheel has the tag's version
        run: ls target/dist/millrace-"${GITHUB_REF_NAME#v}"-*.whl
      - uses: actions/upload-artifact@v7
        with:
          name: wheel
          path: target/dist
          if-no-files-found: error
