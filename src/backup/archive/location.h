#pragma once

#include <string>

#include "common/base/status.h"
#include "common/s3/location.h"

namespace helios::archive {

// Where an archive lies: its URL may be a directory too. Empty fields of a store like S3 are taken
// from the AWS_* variables.
using Location = s3::Location;

// Fills in what the environment says, and checks the result without asking the store. F0000: it is
// incomplete or wrong, or there are no credentials.
Result<Location> CompleteLocation(Location location);
// Whether it is no directory, or one with an archive.
bool MayBeArchive(const Location& location);

}  // namespace helios::archive
