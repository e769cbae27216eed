src/cluster/pacemaker/crm-mon.ts:
  test: test/cluster/pacemaker/crm-mon/crm-resources.test.ts
  fencing-not-seen:
    means: muster down stops a node while its peer is to be fenced, and nobody recovers what ran there
    code: 'toBeFenced: [...new Set([...wanted, ...pending])]'
    becomes: 'toBeFenced: []'
  unmanaged-not-seen:
    means: muster down leaves resources behind that run unwatched, and start a second time elsewhere
    code: "managed: resource.managed !== 'false'"
    becomes: 'managed: true'
