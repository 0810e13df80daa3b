# Builds the manual as a website.
dependencies:
  - mkdocs=1.6
  - mkdocs-material=9
  - mdx_truly_sane_lists
