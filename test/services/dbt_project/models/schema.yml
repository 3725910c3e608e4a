version: 2
models:
  - name: customers
    description: What each customer has paid
    columns:
      - name: customer
        description: The first name
        data_tests: [unique, not_null]
  - name: paid_orders
    columns:
      - name: customer
        data_tests:
          - relationships:
              arguments: {to: "ref('customers')", field: customer}
          - accepted_values:
              arguments: {values: [Ann, Bo, Cy]}
