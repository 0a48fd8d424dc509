# A template for Zabbix 6.0 and later. The agent needs zabbix-agent.conf.
zabbix_export:
  version: "6.0"
  groups:
    - uuid: 6cd5ef6d3f2e419a86e9a754b3f1bec6
      name: Templates/Clusters
  templates:
    - uuid: 6ed2edb44d504701be334e21ba6c3b62
      template: holdfast
      name: holdfast
      groups:
        - name: Templates/Clusters
      items:
        - uuid: 6f16453e87d6469b847236dca664b77e
          name: "holdfast: check"
          key: holdfast.check
          delay: 30s
          history: "0"
          trends: "0"
          value_type: TEXT
        - uuid: 63528c04a8ee488aa00c4817381560ab
          name: "holdfast: state"
          type: DEPENDENT
          key: holdfast.state
          delay: "0"
          preprocessing:
            - type: JSONPATH
              parameters: ['$.exitCode']
          master_item: { key: holdfast.check }
          triggers:
            - uuid: bb5b8d87c4f14d6ebe6abc1623b6d183
              expression: last(/holdfast/holdfast.state)=1
              name: "holdfast: the cluster has a warning"
              priority: WARNING
            - uuid: 491f2a6ab00e4a738bb8c6cf01f70614
              expression: last(/holdfast/holdfast.state)=2
              name: "holdfast: the cluster has a critical problem"
              priority: HIGH
            - uuid: 3fe67ed152e1491b828d0b7a9accf1b0
              expression: last(/holdfast/holdfast.state)=3 or nodata(/holdfast/holdfast.state,5m)=1
              name: "holdfast: no answer on {HOST.NAME}"
              priority: AVERAGE
        - uuid: 8d41aa0e1c4246e1b32926b2a11f4058
          name: "holdfast: summary"
          type: DEPENDENT
          key: holdfast.summary
          delay: "0"
          trends: "0"
          value_type: TEXT
          preprocessing:
            - type: JSONPATH
              parameters: ['$.summary']
          master_item: { key: holdfast.check }
        - uuid: 126f5ea5aaa54b11b9fffd8b22292ce0
          name: "holdfast: nodes in reach"
          type: DEPENDENT
          key: holdfast.nodes
          delay: "0"
          preprocessing:
            - type: JSONPATH
              parameters: ['$.figures[?(@.label=="nodes")].value.first()']
              error_handler: DISCARD_VALUE
          master_item: { key: holdfast.check }
        - uuid: 44c0a47f22054733b143d68bc1c08ab3
          name: "holdfast: running resources"
          type: DEPENDENT
          key: holdfast.resources
          delay: "0"
          preprocessing:
            - type: JSONPATH
              parameters: ['$.figures[?(@.label=="resources")].value.first()']
              error_handler: DISCARD_VALUE
          master_item: { key: holdfast.check }
        - uuid: 5a1b74f011bc4dde9633acff51fbaaaf
          name: "holdfast: failures"
          type: DEPENDENT
          key: holdfast.failures
          delay: "0"
          preprocessing:
            - type: JSONPATH
              parameters: ['$.figures[?(@.label=="failures")].value.first()']
              error_handler: DISCARD_VALUE
          master_item: { key: holdfast.check }
        - uuid: 3ef5bedbc49649c0a49e720104eaa831
          name: "holdfast: problems"
          type: DEPENDENT
          key: holdfast.problems
          delay: "0"
          preprocessing:
            - type: JSONPATH
              parameters: ['$.figures[?(@.label=="problems")].value.first()']
              error_handler: DISCARD_VALUE
          master_item: { key: holdfast.check }
