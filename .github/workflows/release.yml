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
      - uses: stCarolas/setup-maven@v5
        with:
          maven-version: 3.10.3
      - run: sudo apt-get update && sudo apt-get install -y --no-install-recommends gcc-mingw-w64-x86-64-win32
      - run: ./package target/dist
      - name: Check that the archive has the tag's version and runs a job
        run: |
          tar -C "$RUNNER_TEMP" --strip-components=1 -xzf target/dist/millrace-"${GITHUB_REF_NAME#v}"-linux-*.tar.gz
          MILLRACE_TRAINING=off "$RUNNER_TEMP/bin/millrace" run count README.md
      - name: Check that the manual lists the backup reader's checksum, and publish it
        run: |
          grep -F "$(cut -d ' ' -f 1 target/dist/read_backup.py.sha256)" docs/backup.md
          cat target/dist/read_backup.py.sha256 >> "$GITHUB_STEP_SUMMARY"
      - uses: actions/upload-artifact@v7
        with:
          name: packages-${{ runner.arch }}
          path: target/dist
          if-no-files-found: error

  images:
    needs: [packages, wheel]
    strategy:
      matrix:
        runner: [ubuntu-24.04, ubuntu-24.04-arm]
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 30
    permissions:
      contents: read
      packages: write
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - uses: actions/download-artifact@v7
        with:
          name: packages-${{ runner.arch }}
          path: target
      - name: Build the image
        run: >-
          docker build --tag localhost/millrace --file deploy/container/Containerfile
          --label "org.opencontainers.image.source=$GITHUB_SERVER_URL/$GITHUB_REPOSITORY"
          --label "org.opencontainers.image.version=${GITHUB_REF_NAME#v}" .
      - name: Check that the image runs a job
        run: docker run --rm --network none localhost/millrace millrace run count /opt/millrace/README.md
      - name: Publish the image of this architecture
        env:
          TOKEN: ${{ github.token }}
        run: |
          image=ghcr.io/${GITHUB_REPOSITORY,,}:${GITHUB_REF_NAME#v}-$(dpkg --print-architecture)
          docker login ghcr.io --username "$GITHUB_ACTOR" --password-stdin <<< "$TOKEN"
          docker tag localhost/millrace "$image"
          docker push "$image"

  image-index:
    needs: images
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    permissions:
      packages: write
    steps:
      - name: Publish both architectures under one name
        env:
          TOKEN: ${{ github.token }}
        run: |
          image=ghcr.io/${GITHUB_REPOSITORY,,}:${GITHUB_REF_NAME#v}
          docker login ghcr.io --username "$GITHUB_ACTOR" --password-stdin <<< "$TOKEN"
          docker buildx imagetools create --tag "$image" "$image-amd64" "$image-arm64"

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
