#pragma once

namespace helios::sys {

// From now on this thread gives way to the others of the process: for long work that may take its
// time while short statements are waited for. Further calls change nothing. There is no way back:
// Linux lets only privileged users raise a priority. Where the processors are idle the thread runs
// as fast as any.
void GiveWay();
// Whether the calling thread does so.
bool GivesWay();

}  // namespace helios::sys
