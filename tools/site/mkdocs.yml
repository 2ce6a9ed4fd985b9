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
  features: [search.highlight, content.code.copy]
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

# The pages directly in docs/ are the index and the plan.
not_in_nav: |
  /docs/*.md
  /docs/adr/0*
  /chaos-tests/
  /SECURITY.md
  /deploy/README.md
  /deploy/terraform/examples/
  /sdk/*/README.md
  /tools/

nav:
  - Overview: README.md
  - Concepts:
      - How Dunlin works: docs/concepts/how-it-works.md
      - Differences from Redis and hosted services: docs/concepts/differences.md
      - Choose a durability mode: docs/concepts/durability.md
      - Choose a backup, an archive or a standby: docs/concepts/backups.md
  - Get started:
      - Tutorial: docs/start/tutorial.md
      - Installing: docs/start/install.md
      - Sizing: docs/start/sizing.md
      - Three servers: docs/start/three-servers.md
      - Six servers: docs/start/six-servers.md
      - Install on Kubernetes: docs/start/kubernetes.md
      - Terraform: deploy/terraform/README.md
      - Coming from Redis: docs/start/from-redis.md
      - From a hosted Redis: docs/start/from-hosted-redis.md
  - Build an application:
      - Connecting: docs/applications/connecting.md
      - Exactly-once writes: docs/applications/exactly-once.md
      - Guarantees: docs/applications/guarantees.md
      - Lossless mode: docs/applications/lossless.md
      - One shard: docs/applications/one-shard.md
      - Libraries: docs/applications/clients.md
      - Recipes: docs/applications/recipes.md
      - JSON documents: docs/applications/json.md
      - Dunlin in your tests: docs/applications/testing.md
  - Operate:
      - Production checklist: docs/operate/production.md
      - Run a cache: docs/operate/cache.md
      - Contexts: docs/operate/contexts.md
      - Control plane: docs/operate/control-plane.md
      - Settings: docs/operate/settings.md
      - Scaling: docs/operate/scaling.md
      - Maintenance: docs/operate/maintenance.md
      - Monitoring: docs/operate/monitoring.md
      - Users and passwords: docs/operate/security.md
      - TLS: docs/operate/tls.md
      - Running as a service: docs/operate/service.md
      - Operate on Kubernetes: docs/operate/kubernetes-operations.md
      - Web console: docs/operate/console.md
  - Protect your data:
      - Backup: docs/protect/backup.md
      - Restore: docs/protect/restore.md
      - A copy for staging: docs/protect/staging.md
      - Archive: docs/protect/archive.md
      - Standby: docs/protect/standby.md
      - Archiver and standby agent: docs/protect/followers.md
      - Two regions on Kubernetes: docs/protect/kubernetes-two-regions.md
      - Set-aside copies: docs/protect/set-aside.md
      - Compare data: docs/protect/compare.md
  - Runbooks:
      - Start here: docs/runbooks/README.md
      - Node lost: docs/runbooks/node-lost.md
      - Zone down: docs/runbooks/zone-lost.md
      - Shard lost: docs/runbooks/shard-lost.md
      - Majority lost: docs/runbooks/majority-lost.md
      - Region lost: docs/runbooks/region-lost.md
      - Deleted keys: docs/runbooks/deleted-keys.md
      - Undo FLUSHALL with an archive: docs/runbooks/flushall-with-archive.md
      - Undo FLUSHALL without an archive: docs/runbooks/flushall-without-archive.md
      - Disk full: docs/runbooks/disk-full.md
      - Memory full: docs/runbooks/memory-full.md
      - Damaged files: docs/runbooks/damaged-files.md
      - Troubleshooting: docs/operate/troubleshooting.md
  - Reference:
      - clusterctl: docs/reference/clusterctl.md
      - Configuration: docs/reference/configuration.md
      - Commands: docs/reference/compatibility.md
      - Findings: docs/reference/findings.md
      - Log messages: docs/reference/log-messages.md
      - Alerts and metrics: docs/reference/metrics.md
      - Changelog: CHANGELOG.md
      - Upgrading: docs/upgrade/upgrading.md
      - Failure cases: docs/reference/failure-cases.md
      - Known issues: docs/reference/known-issues.md
      - Limits: docs/reference/limits.md
      - Data of Redis and Valkey: docs/reference/redis-versions.md
      - Scripting: docs/reference/scripting.md
      - JSON paths: docs/reference/json-paths.md
      - Backup, restore and import: docs/reference/backup-reference.md
      - Files of a node: docs/reference/files.md
      - Warm-up: docs/reference/warm-up.md
      - Performance: docs/reference/performance.md
      - Tested platforms: docs/reference/platforms.md
      - Glossary: docs/reference/glossary.md
  - Developers' guide:
      - Contributing: CONTRIBUTING.md
      - Architecture: docs/develop/architecture.md
      - Extending: docs/develop/extending.md
      - Testing: docs/develop/testing.md
      - Decisions: docs/adr/README.md
      - Chaos tests: docs/develop/chaos.md
      - Drills: docs/develop/drills.md
      - Production size: docs/develop/scale.md
      - Releasing: docs/develop/releasing.md
