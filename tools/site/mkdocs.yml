# SPDX-License-Identifier: Apache-2.0
# The manual as a site. `bin/dev site` copies the pages to docs_dir first, because some are outside docs/.
site_name: Dunlin
docs_dir: ../../target/site-build/pages
site_dir: ../../target/site
strict: true
validation:
  omitted_files: warn
  absolute_links: warn
  unrecognized_links: warn
  anchors: warn

theme:
  name: material
  font: false
  features: [navigation.sections, search.highlight, content.code.copy]
  palette:
    - media: "(prefers-color-scheme: light)"
      scheme: default
    - media: "(prefers-color-scheme: dark)"
      scheme: slate
# Without this copy, the theme would load Mermaid from another site.
extra_javascript: [mermaid.min.js]

markdown_extensions:
  - toc:
      permalink: true
      # The same anchors as on GitHub.
      slugify: !!python/object/apply:pymdownx.slugs.slugify { kwds: { case: lower } }
  - pymdownx.superfences:
      custom_fences:
        - name: mermaid
          class: mermaid
          format: !!python/name:pymdownx.superfences.fence_code_format

not_in_nav: |
  /docs/README.md
  /docs/wip.md
  /docs/adr/0*
  /chaos-tests/
  /deploy/README.md
  /deploy/terraform/examples/
  /tools/

nav:
  - Overview: README.md
  - Start:
      - docs/tutorial.md
      - docs/install.md
      - docs/three-servers.md
      - Six servers: docs/six-servers.md
      - Kubernetes: docs/kubernetes.md
      - Terraform: deploy/terraform/README.md
      - docs/from-redis.md
  - Build an application:
      - Connecting: docs/connecting.md
      - docs/guarantees.md
      - docs/lossless.md
      - One shard: docs/one-shard.md
      - Libraries: docs/clients.md
      - docs/recipes.md
      - docs/json.md
      - docs/testing.md
  - Operate:
      - docs/production.md
      - Contexts: docs/contexts.md
      - Identity: docs/identity.md
      - docs/settings.md
      - docs/scaling.md
      - docs/maintenance.md
      - docs/upgrading.md
      - docs/backup.md
      - docs/compare.md
      - Archive and standby: docs/disaster-recovery.md
      - Followers: docs/followers.md
      - docs/recovery.md
      - docs/set-aside.md
      - docs/disk.md
      - docs/health.md
      - docs/monitoring.md
      - docs/console.md
      - docs/security.md
      - docs/tls.md
      - Control plane: docs/control-plane.md
      - docs/service.md
      - docs/troubleshooting.md
  - Reference:
      - Commands: docs/compatibility.md
      - JSON paths: docs/json-paths.md
      - Configuration: docs/configuration.md
      - docs/metrics.md
      - docs/limits.md
      - docs/performance.md
      - docs/glossary.md
  - Internals:
      - docs/architecture.md
      - docs/chaos.md
      - Decisions: docs/adr/README.md
      - docs/releasing.md
      - Contributing: CONTRIBUTING.md
