# SPDX-License-Identifier: Apache-2.0
name: Upload reports
description: Uploads the chaos reports and the JUnit XML that root wrote.
inputs:
  name:
    description: The name of the artifact.
    required: true
runs:
  using: composite
  steps:
    - shell: bash
      run: sudo chown -R "$USER" .
    - uses: actions/upload-artifact@v4
      with:
        name: ${{ inputs.name }}
        path: |
          target/chaos
          */target/*-reports/TEST-*.xml
        retention-days: 14
