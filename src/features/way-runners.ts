// The work of those ways on a host: one `FeatureWayRunner` each. Its code is loaded when a node first needs it.
