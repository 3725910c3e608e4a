helios_module(NAME session DEPS base sys types textsearch files catalog expr hidb sql exec telemetry
              TEST_DEPS storage)
