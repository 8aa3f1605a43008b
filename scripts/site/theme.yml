# The settings of the manual's site. scripts/build_site.py adds the folders and the navigation.
site_name: Hippocrypt
use_directory_urls: false
theme:
  name: material
  font: false  # The theme would load its fonts from another host.
  features: [navigation.footer, navigation.top, search.highlight, content.code.copy]
  palette:
    - {media: "(prefers-color-scheme: light)", scheme: default, primary: teal}
    - {media: "(prefers-color-scheme: dark)", scheme: slate, primary: teal}
extra_css: [style.css]
plugins:
  - search: {separator: '[\s\-,.:;=()\[\]"`/]+'}  # "clip" also finds privacy.clip
markdown_extensions:
  - tables
  - pymdownx.highlight
  - pymdownx.superfences
  - toc:
      permalink: true
      slugify: !!python/object/apply:pymdownx.slugs.slugify {kwds: {case: lower}}  # GitHub's anchors
not_in_nav: |
  *
  !*/
  !/docs/**/*.md
validation:
  omitted_files: warn
  unrecognized_links: warn
  anchors: warn
