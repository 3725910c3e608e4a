helios_messages(helios_telemetry_messages otlp)
helios_module(NAME telemetry DEPS base sys LIBS helios_telemetry_messages)
