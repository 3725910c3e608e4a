helios_module(NAME common/s3 DEPS common/base common/sys)
