snapshots:
  - name: order_history
    relation: ref('raw_orders')
    config:
      unique_key: id
      strategy: check
      check_cols: [paid]
