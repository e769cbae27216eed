name: Release

on:
  push:
    tags: ['v[0-9]*']

permissions:
  contents: read

jobs:
  build:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      # This Node.js only runs npm, which installs the version that the project pins.
      - uses: actions/setup-node@v4
        with:
          node-version: 26
      - name: Require the tag of this version
        run: test "$GITHUB_REF_NAME" = "v$(node --print 'require("./package.json").version')"
      # Root installs the tools for the .rpm and for arm64.
      - run: sudo env "PATH=$PATH" npm run build:packages
      - name: Gather what SHA256SUMS lists
        working-directory: dist
        run: |
          mkdir ../release
          cut --delimiter=' ' --fields=3 SHA256SUMS | xargs cp --target-directory=../release SHA256SUMS
      - uses: actions/upload-artifact@v4
        with:
          name: release
          path: release

  # Only this job may write, and it runs nothing of the project or its dependencies.
  attach:
    needs: build
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    permissions:
      contents: write
    env:
      GH_TOKEN: ${{ github.token }}
      GH_REPO: ${{ github.repository }}
    steps:
      - uses: actions/download-artifact@v4
        with:
          name: release
      - run: sha256sum --check SHA256SUMS
      - run: |
          gh release view "$GITHUB_REF_NAME" || gh release create "$GITHUB_REF_NAME" --verify-tag --notes 'See CHANGELOG.md.'
          gh release upload "$GITHUB_REF_NAME" --clobber ./*
