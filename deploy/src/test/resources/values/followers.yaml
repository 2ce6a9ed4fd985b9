# SPDX-License-Identifier: Apache-2.0
backup:
  s3: {url: "s3://safe", existingSecret: keys, kmsKeyId: alias/safe}
archive: {enabled: true, pods: 2}
standby: {from: "east:31009", existingSecret: link, pods: 2}
networkPolicy: {enabled: true}
