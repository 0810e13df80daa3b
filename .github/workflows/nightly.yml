name: Nightly

on:
  schedule:
    - cron: '17 2 * * *'
  workflow_dispatch:

permissions:
  contents: read

jobs:
  release-tier:
    uses: ./.github/workflows/check.yml
    with:
      part: release
      options: --release
      minutes: 240

  # The randomized tests get a new seed, which a failure prints.
  search:
    strategy:
      fail-fast: false
      matrix:
        part: [slow, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12]
    uses: ./.github/workflows/check.yml
    with:
      part: ${{ matrix.part }}
      options: --search ${{ matrix.part == 'slow' && '--slow' || format('--slice {0}', matrix.part) }}
