# Builds the packages for a tag, and keeps them with the run. It publishes nothing.
name: Packages

on:
  push:
    tags: ["v*"]

permissions:
  contents: read

jobs:
  build:
    strategy:
      matrix:
        runner: [ubuntu-24.04, ubuntu-24.04-arm]
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 60
    # The packages need a C library that is at least as new as that of this image.
    container: rust:1.100-bookworm
    steps:
      - name: Install what the scripts expect
        run: |
          apt-get update -qq
          apt-get install -y -qq --no-install-recommends python3-pip python3-venv
          git config --global --add safe.directory '*'
      - uses: actions/checkout@v4
      - run: .ci/package
      - name: Compare the version with the tag
        run: test "$(target/packages/tree/usr/bin/quorate --version)" = "quorate ${GITHUB_REF_NAME#v}"
      - run: .ci/installed_wheel target/packages/*.whl
      - uses: actions/upload-artifact@v4
        with:
          name: packages-${{ runner.arch }}
          path: |
            target/packages/*.deb
            target/packages/*.tar.gz
            target/packages/*.whl
          if-no-files-found: error
