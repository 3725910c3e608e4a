helios_module(NAME session DEPS base sys types textsearch files catalog expr hidb hub sql exec telemetry
              TEST_DEPS storage)
