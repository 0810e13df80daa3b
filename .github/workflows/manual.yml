name: Manual

# Publishes the manual on GitHub Pages. In the repository's settings, choose GitHub Actions as the source of Pages.
on: workflow_dispatch

permissions:
  contents: read

jobs:
  publish:
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    permissions:
      contents: read
      pages: write
      id-token: write
    environment:
      name: github-pages
      url: ${{ steps.deployment.outputs.page_url }}
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - uses: mamba-org/setup-micromamba@v3
        with:
          environment-name: manual
          environment-file: testing/manual/environment.yml
          condarc: 'channels: [conda-forge]'
      - run: micromamba run --name manual mkdocs build
        env:
          REPOSITORY_URL: ${{ github.server_url }}/${{ github.repository }}
      - uses: actions/upload-pages-artifact@v4
        with:
          path: target/manual
      - id: deployment
        uses: actions/deploy-pages@v4
