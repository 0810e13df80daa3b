name: Weekly

on:
  schedule:
    - cron: '43 3 * * 6'
  workflow_dispatch:

permissions:
  contents: read

jobs:
  # Thirty minutes of overlapping faults, with a new seed. After a failure, check.yml uploads the logs and histories.
  campaign:
    uses: ./.github/workflows/check.yml
    with:
      part: campaign
      options: >-
        -pl testing/system-tests --search -Dtest=MixedCampaignTest
        -Dmillrace.campaign.seconds=1800 -Dmillrace.cluster.timeout=400
      minutes: 120
