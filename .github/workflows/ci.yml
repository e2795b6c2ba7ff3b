name: CI

on:
  push:
    branches: [main]
  pull_request:
  schedule:
    - cron: "17 2 * * 0"

permissions:
  contents: read

jobs:
  test:
    runs-on: ubuntu-latest
    timeout-minutes: ${{ github.event_name == 'schedule' && 360 || 90 }}
    container:
      # The scripts install Debian's packages.
      image: rust:1.100-bookworm
      # Tests mount a tmpfs, attach strace to servers, and wait until killed servers are reaped. Chromium needs shared
      # memory. All steps run as root.
      options: --privileged --init --shm-size 2g
    steps:
      # The image has gcc, git, procps and dpkg-dev, and the minimal profile of Rust.
      - name: Install what the scripts expect
        run: |
          apt-get update -qq
          apt-get install -y -qq --no-install-recommends python3-venv
          rustup component add clippy rustfmt
          git config --global --add safe.directory '*'
      - uses: actions/checkout@v4
        with:
          # `.ci/lint` and the tests of the released manual compare with an earlier commit.
          fetch-depth: 0
      - uses: actions/setup-node@v4
        with:
          node-version: 26
      - uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
      - if: github.event_name != 'schedule'
        run: .ci/run
      - if: github.event_name == 'schedule'
        run: .ci/thorough
