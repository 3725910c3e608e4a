helios_module(NAME cluster/placement
              DEPS common/base common/sys)
