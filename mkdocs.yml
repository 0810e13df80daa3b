# Builds the manual as a website. Run it with testing/manual/run.
site_name: Millrace
site_dir: target/manual
strict: true
use_directory_urls: false
repo_url: !ENV REPOSITORY_URL
edit_uri: ''
hooks: [testing/manual/hooks.py]
theme:
  name: material
  font: false
  features: [navigation.sections, content.code.copy, search.highlight]
markdown_extensions: [mdx_truly_sane_lists, pymdownx.superfences, tables, toc]
validation:
  anchors: warn
  absolute_links: warn
  unrecognized_links: warn
  omitted_files: ignore
