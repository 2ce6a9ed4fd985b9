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
      - Tutorial: docs/tutorial.md
      - Installing: docs/install.md
      - Three servers: docs/three-servers.md
      - Six servers: docs/six-servers.md
      - Install on Kubernetes: docs/kubernetes.md
      - Terraform: deploy/terraform/README.md
      - Coming from Redis: docs/from-redis.md
      - From a hosted Redis: docs/from-hosted-redis.md
  - Build an application:
      - Connecting: docs/connecting.md
      - Guarantees: docs/guarantees.md
      - Lossless mode: docs/lossless.md
      - One shard: docs/one-shard.md
      - Libraries: docs/clients.md
      - Recipes: docs/recipes.md
      - JSON documents: docs/json.md
      - Dunlin in your tests: docs/testing.md
  - Operate:
      - Production checklist: docs/production.md
      - Contexts: docs/contexts.md
      - Identity: docs/identity.md
      - Settings: docs/settings.md
      - Scaling: docs/scaling.md
      - Maintenance: docs/maintenance.md
      - Operate on Kubernetes: docs/kubernetes-operations.md
      - Disk space: docs/disk.md
      - Health: docs/health.md
      - Monitoring: docs/monitoring.md
      - Web console: docs/console.md
      - Users and passwords: docs/security.md
      - TLS: docs/tls.md
      - Control plane: docs/control-plane.md
      - Running as a service: docs/service.md
      - Troubleshooting: docs/troubleshooting.md
  - Protect and recover data:
      - Backup: docs/backup.md
      - Backups in S3: docs/s3.md
      - Restore: docs/restore.md
      - Import: docs/import.md
      - The preview of a load: docs/preview.md
      - Compare two copies: docs/compare.md
      - Disaster recovery: docs/disaster-recovery.md
      - Archive: docs/archive.md
      - The store of an archive: docs/archive-store.md
      - Standby: docs/standby.md
      - Region lost: docs/region-lost.md
      - Followers: docs/followers.md
      - Two regions on Kubernetes: docs/kubernetes-two-regions.md
      - Recovery: docs/recovery.md
      - Data that is set aside: docs/set-aside.md
  - Upgrade:
      - Upgrading: docs/upgrading.md
      - From 1.1.0: docs/upgrade-from-1.1.0.md
      - From 1.1 Beta: docs/upgrade-from-1.1-beta.md
      - From 1.0.0: docs/upgrade-from-1.0.0.md
      - From an alpha: docs/upgrade-from-alpha.md
  - Reference:
      - Commands: docs/compatibility.md
      - Scripting: docs/scripting.md
      - JSON paths: docs/json-paths.md
      - Configuration: docs/configuration.md
      - Data of Redis and Valkey: docs/redis-versions.md
      - Findings: docs/findings.md
      - Alerts and metrics: docs/metrics.md
      - Backup, restore and import: docs/backup-reference.md
      - Files in dir: docs/files.md
      - Limits: docs/limits.md
      - Known issues: docs/known-issues.md
      - Speed after a start: docs/warm-up.md
      - Tested platforms: docs/platforms.md
      - Performance: docs/performance.md
      - Glossary: docs/glossary.md
  - Developers' guide:
      - Contributing: CONTRIBUTING.md
      - Architecture: docs/architecture.md
      - Decisions: docs/adr/README.md
      - Chaos tests: docs/chaos.md
      - Drills: docs/drills.md
      - Production size: docs/scale.md
      - Releasing: docs/releasing.md
