helios_messages(helios_telemetry_messages otlp)
helios_module(NAME common/telemetry
              DEPS common/base common/sys
              LIBS helios_telemetry_messages)
