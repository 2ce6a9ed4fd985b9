# SPDX-License-Identifier: Apache-2.0
name: Upload reports
description: Uploads the reports that root wrote, and the nodes' logs of failed tests.
inputs:
  name:
    description: The name of the artifact.
    required: true
runs:
  using: composite
  steps:
    - shell: bash
      run: |
        sudo mkdir -p target/logs
        sudo find /tmp -path '/tmp/dunlin-test*' -type f -name '*log' -exec cp --parents -t target/logs {} +
        sudo chown -R "$USER" .
    - uses: actions/upload-artifact@v7
      with:
        name: ${{ inputs.name }}
        path: |
          target/chaos*
          target/fuzz/*/found
          target/fuzz/*/*.log
          target/logs
          target/once
          target/planted-bugs
          target/scale
          target/sdk
          **/target/surefire-reports
        retention-days: 14
