# SPDX-License-Identifier: Apache-2.0
name: Nightly

on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

# Each long step has a shorter timeout than its job, so that the reports are still uploaded.
jobs:
  long-tests:
    runs-on: ubuntu-24.04
    timeout-minutes: 150
    strategy:
      fail-fast: false
      matrix:
        stage: [test, system]
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
          # UpgradeTest builds the previous release from the history.
          fetch-depth: 0
      - uses: ./.github/actions/toolchain
      - run: sudo .ci/run ${{ matrix.stage }} --long
        timeout-minutes: 140
      - if: failure()
        uses: ./.github/actions/upload-reports
        with:
          name: long-${{ matrix.stage }}

  fuzz:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    strategy:
      fail-fast: false
      matrix:
        options:
          - --commands --minutes 30
          - --target all --seconds 180
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: ./.github/actions/toolchain
      - run: bin/dev fuzz ${{ matrix.options }}
        timeout-minutes: 50
      - if: failure()
        uses: ./.github/actions/upload-reports
        with:
          name: fuzz-${{ strategy.job-index }}

  faults:
    runs-on: ubuntu-24.04
    timeout-minutes: 130
    strategy:
      fail-fast: false
      matrix:
        nemesis:
          - partition,network
          - kill,restart,pause
          - disk,file,clock
          - endure --interval 25000 --node-timeout 3000 --durability lossless --directive cluster-voters=all
          - operations,partition,kill
          - all
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: ./.github/actions/toolchain
      - run: sudo bin/dev setup && sudo bin/lib/porcupine
      - run: >-
          sudo bin/dev chaos --target docker --workload all --nemesis ${{ matrix.nemesis }}
          --minutes 60 --seed "$GITHUB_RUN_ID" --require-porcupine --out target/chaos
        timeout-minutes: 115
      - if: always()
        uses: ./.github/actions/upload-reports
        with:
          name: faults-${{ matrix.nemesis }}

  drills:
    runs-on: ubuntu-24.04
    timeout-minutes: 75
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: ./.github/actions/toolchain
      - run: sudo bin/dev setup && sudo bin/lib/porcupine
      - run: sudo bin/dev chaos drills --target netns --seed "$GITHUB_RUN_ID" --out target/chaos
        timeout-minutes: 60
      - if: always()
        uses: ./.github/actions/upload-reports
        with:
          name: drills

  untidy:
    runs-on: ubuntu-24.04
    timeout-minutes: 75
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: ./.github/actions/toolchain
      - run: sudo bin/dev setup && sudo bin/lib/porcupine
      - run: sudo bin/dev chaos untidy --at-once 2 --seed "$GITHUB_RUN_ID" --out target/chaos
        timeout-minutes: 60
      - if: always()
        uses: ./.github/actions/upload-reports
        with:
          name: untidy

  standby:
    runs-on: ubuntu-24.04
    timeout-minutes: 95
    strategy:
      fail-fast: false
      matrix:
        setup: [--durability=async, --durability=lossless, --shards=1 --tls]
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: ./.github/actions/toolchain
      - run: >-
          bin/dev chaos standby ${{ matrix.setup }} --minutes 30 --restores 20 --switchovers 20 --interrupted 20
          --seed "$GITHUB_RUN_ID" --out target/chaos
        timeout-minutes: 80
      - if: always()
        uses: ./.github/actions/upload-reports
        with:
          name: standby-${{ strategy.job-index }}

  year:
    runs-on: ubuntu-24.04
    timeout-minutes: 75
    strategy:
      fail-fast: false
      matrix:
        durability: [async, lossless]
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: ./.github/actions/toolchain
      - run: sudo bin/dev setup
      - run: sudo bin/dev chaos year --durability ${{ matrix.durability }} --seed "$GITHUB_RUN_ID" --out target/chaos
        timeout-minutes: 60
      - if: always()
        uses: ./.github/actions/upload-reports
        with:
          name: year-${{ matrix.durability }}

  two-regions:
    runs-on: ubuntu-24.04
    timeout-minutes: 55
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: ./.github/actions/toolchain
      - run: sudo KUBE="$PWD/.github/kind" .ci/run regions
        timeout-minutes: 45
      - if: always()
        uses: ./.github/actions/upload-reports
        with:
          name: two-regions

  control-group:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: ./.github/actions/toolchain
      - run: sudo bin/dev setup && sudo bin/lib/porcupine
      - name: Install Redis and Valkey from conda-forge
        run: |
          "$CONDA/bin/conda" create -y -q -p "$RUNNER_TEMP/redis" --override-channels -c conda-forge redis-server=8.8.0
          "$CONDA/bin/conda" create -y -q -p "$RUNNER_TEMP/valkey" --override-channels -c conda-forge valkey-server=9.1.0
      - run: >-
          sudo bin/dev chaos --target netns --workload all --nemesis partition,kill,pause
          --beside "$RUNNER_TEMP/redis/bin/redis-server" --beside "$RUNNER_TEMP/valkey/bin/valkey-server"
          --minutes 10 --seed "$GITHUB_RUN_ID" --shrink 0 --require-porcupine --out target/chaos
        timeout-minutes: 70
      - if: always()
        uses: ./.github/actions/upload-reports
        with:
          name: control-group

  planted-bugs:
    runs-on: ubuntu-24.04
    timeout-minutes: 190
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: ./.github/actions/toolchain
      - run: sudo bin/dev setup && sudo bin/lib/porcupine
      - run: sudo bin/dev planted-bugs
        timeout-minutes: 180
      - if: always()
        uses: ./.github/actions/upload-reports
        with:
          name: planted-bugs

  scale:
    runs-on: ubuntu-24.04
    timeout-minutes: 130
    strategy:
      fail-fast: false
      matrix:
        scenarios:
          - full
          - keys list hash zset stream pending
          - cache ttl clients nodes
          - soak --minutes 60
          # Ten seeds for each memory limit, and all from 1 to 120 in four nights.
          - pressure --seeds "$((GITHUB_RUN_NUMBER % 4 * 30 + 1))-$((GITHUB_RUN_NUMBER % 4 * 30 + 30))" --server dunlin
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: ./.github/actions/toolchain
      - run: sudo bin/dev setup
      - run: sudo env TMPDIR=/mnt bin/dev scale ${{ matrix.scenarios }} --out target/scale
        timeout-minutes: 115
      - if: always()
        uses: ./.github/actions/upload-reports
        with:
          name: scale-${{ strategy.job-index }}

  compose:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: ./.github/actions/toolchain
      - run: sudo bin/dev setup
      - run: sudo bin/lib/with-docker deploy/compose/check

  servers:
    runs-on: ubuntu-24.04
    timeout-minutes: 40
    strategy:
      fail-fast: false
      matrix:
        guide: [three, six]
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: ./.github/actions/toolchain
      - run: sudo apt-get update && sudo apt-get install -y debootstrap debian-archive-keyring systemd-container
      - run: bin/dev package --this-arch
      - run: sudo env "PATH=$PATH" deploy/packages/servers-check ${{ matrix.guide }}

  vulnerabilities:
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: ./.github/actions/toolchain
      # The scan reads the jars that are shipped, and not the POMs, so it sees the versions that Maven has chosen.
      - run: ./clusterctl --version && ./dunlin-node --version && ./dunlin-controlplane --version
      - run: mkdir shipped && for module in node cli controlplane; do cp -r "$module/target/lib" "shipped/$module"; done
      - uses: anchore/scan-action@v7
        with:
          path: shipped
          severity-cutoff: high
          output-format: table

  clients:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: ./.github/actions/toolchain
      - run: sudo bin/dev setup && sudo apt-get install -y php-cli php-redis ruby-sidekiq
      - run: sudo env "PATH=$PATH" bin/dev clients
      - if: success() || failure()
        run: sudo env "PATH=$PATH" bin/dev clients --sentinel
      - if: success() || failure()
        run: sudo env "PATH=$PATH" bin/dev clients --one-shard
      - if: success() || failure()
        run: sudo bin/dev adoption

  once:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: ./.github/actions/toolchain
      - run: bin/dev build
      - run: bin/dev once
        timeout-minutes: 40
      - if: always()
        uses: ./.github/actions/upload-reports
        with:
          name: once

  runbooks:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: ./.github/actions/toolchain
      - run: sudo bin/dev setup
      - run: sudo bin/dev runbooks

  examples:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: ./.github/actions/toolchain
      - run: sudo apt-get update && sudo apt-get install -y postgresql
      - run: bin/dev recipes
      - run: bin/dev payments
