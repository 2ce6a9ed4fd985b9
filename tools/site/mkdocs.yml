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

# The pages directly in docs/ are the index, and those that lead from an old link to its new page.
not_in_nav: |
  /docs/*.md
  /docs/adr/0*
  /chaos-tests/
  /SECURITY.md
  /deploy/README.md
  /deploy/terraform/examples/
  /tools/

nav:
  - Overview: README.md
  - Start:
      - Tutorial: docs/start/tutorial.md
      - Installing: docs/start/install.md
      - Three servers: docs/start/three-servers.md
      - Six servers: docs/start/six-servers.md
      - Install on Kubernetes: docs/start/kubernetes.md
      - Terraform: deploy/terraform/README.md
      - Coming from Redis: docs/start/from-redis.md
      - From a hosted Redis: docs/start/from-hosted-redis.md
  - Build an application:
      - Connecting: docs/applications/connecting.md
      - Guarantees: docs/applications/guarantees.md
      - Lossless mode: docs/applications/lossless.md
      - One shard: docs/applications/one-shard.md
      - Libraries: docs/applications/clients.md
      - Recipes: docs/applications/recipes.md
      - JSON documents: docs/applications/json.md
      - Dunlin in your tests: docs/applications/testing.md
  - Operate:
      - Production checklist: docs/operate/production.md
      - Contexts: docs/operate/contexts.md
      - Identity: docs/operate/identity.md
      - Settings: docs/operate/settings.md
      - Scaling: docs/operate/scaling.md
      - Maintenance: docs/operate/maintenance.md
      - Operate on Kubernetes: docs/operate/kubernetes-operations.md
      - Disk space: docs/operate/disk.md
      - Health: docs/operate/health.md
      - Monitoring: docs/operate/monitoring.md
      - Web console: docs/operate/console.md
      - Users and passwords: docs/operate/security.md
      - TLS: docs/operate/tls.md
      - Control plane: docs/operate/control-plane.md
      - Running as a service: docs/operate/service.md
      - Troubleshooting: docs/operate/troubleshooting.md
  - Protect and recover data:
      - Backup: docs/protect/backup.md
      - Backups in S3: docs/protect/s3.md
      - Restore: docs/protect/restore.md
      - Import: docs/protect/import.md
      - The preview of a load: docs/protect/preview.md
      - Compare two copies: docs/protect/compare.md
      - Disaster recovery: docs/protect/disaster-recovery.md
      - Archive: docs/protect/archive.md
      - The store of an archive: docs/protect/archive-store.md
      - Standby: docs/protect/standby.md
      - Region lost: docs/protect/region-lost.md
      - Followers: docs/protect/followers.md
      - Two regions on Kubernetes: docs/protect/kubernetes-two-regions.md
      - Recovery: docs/protect/recovery.md
      - Data that is set aside: docs/protect/set-aside.md
  - Upgrade:
      - Upgrading: docs/upgrade/upgrading.md
      - From 1.1.0: docs/upgrade/upgrade-from-1.1.0.md
      - From 1.1 Beta: docs/upgrade/upgrade-from-1.1-beta.md
      - From 1.0.0: docs/upgrade/upgrade-from-1.0.0.md
      - From an alpha: docs/upgrade/upgrade-from-alpha.md
  - Reference:
      - Commands: docs/reference/compatibility.md
      - Scripting: docs/reference/scripting.md
      - JSON paths: docs/reference/json-paths.md
      - Configuration: docs/reference/configuration.md
      - Data of Redis and Valkey: docs/reference/redis-versions.md
      - Findings: docs/reference/findings.md
      - Alerts and metrics: docs/reference/metrics.md
      - Backup, restore and import: docs/reference/backup-reference.md
      - Files in dir: docs/reference/files.md
      - Limits: docs/reference/limits.md
      - Known issues: docs/reference/known-issues.md
      - Speed after a start: docs/reference/warm-up.md
      - Tested platforms: docs/reference/platforms.md
      - Performance: docs/reference/performance.md
      - Glossary: docs/reference/glossary.md
  - Developers' guide:
      - Contributing: CONTRIBUTING.md
      - Architecture: docs/develop/architecture.md
      - Decisions: docs/adr/README.md
      - Chaos tests: docs/develop/chaos.md
      - Drills: docs/develop/drills.md
      - Production size: docs/develop/scale.md
      - Releasing: docs/develop/releasing.md
