# SPDX-License-Identifier: Apache-2.0
# Proposes updates once a week, one pull request for each ecosystem.
version: 2
updates:
  - package-ecosystem: maven
    directories: [/, /examples/payments]
    schedule: {interval: weekly}
    groups:
      maven: {patterns: ["*"]}
  - package-ecosystem: npm
    directories: [/controlplane/console, /examples/recipes, /sdk/ioredis, /tools/once]
    schedule: {interval: weekly}
    groups:
      npm: {patterns: ["*"]}
  - package-ecosystem: gomod
    directories: [/chaos-tests/porcupine, /sdk/go-redis]
    schedule: {interval: weekly}
  - package-ecosystem: pip
    directories: [/sdk/redis-py, /tools/site]
    schedule: {interval: weekly}
  - package-ecosystem: github-actions
    directories: [/, /.github/actions/*]
    schedule: {interval: weekly}
    groups:
      actions: {patterns: ["*"]}
