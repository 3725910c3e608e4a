#pragma once

#include <string>

// Files and directories that nobody but their owner may look into.
namespace helios::sys {

// Closes an existing directory to others, unless it is somebody else's.
void CloseToOthers(const std::string& directory);
// Makes an empty file for the owner alone where there is none.
void CreateForOwner(const std::string& path);

}  // namespace helios::sys
