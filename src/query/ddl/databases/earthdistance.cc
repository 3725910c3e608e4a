#include "query/ddl/databases/earthdistance.h"

namespace helios::compute {

namespace {

// A place is a point on a sphere around the origin, in metres. A secant ("sec") goes through the
// sphere, and a great circle ("gc") along it. Points of longitude and latitude are in miles apart.
constexpr std::string_view kEarthScript = R"sql(
CREATE FUNCTION earth() RETURNS float8 IMMUTABLE PARALLEL SAFE RETURN 6378168::float8;
CREATE DOMAIN earth AS cube
  CONSTRAINT not_3d CHECK (cube_dim(VALUE) <= 3)
  CONSTRAINT not_point CHECK (cube_is_point(VALUE))
  CONSTRAINT on_surface CHECK (abs((VALUE <-> '(0)'::cube) / earth() - 1) < 1e-6);

CREATE FUNCTION sec_to_gc(float8) RETURNS float8 IMMUTABLE STRICT PARALLEL SAFE
  RETURN 2 * earth() * asin(float8smaller(float8larger($1, 0) / (2 * earth()), 1));
CREATE FUNCTION gc_to_sec(float8) RETURNS float8 IMMUTABLE STRICT PARALLEL SAFE
  RETURN 2 * earth() * sin(float8smaller(float8larger($1, 0) / earth(), pi()) / 2);

CREATE FUNCTION ll_to_earth(float8, float8) RETURNS earth IMMUTABLE STRICT PARALLEL SAFE
  RETURN cube(ARRAY[earth() * cos(radians($1)) * cos(radians($2)),
                    earth() * cos(radians($1)) * sin(radians($2)), earth() * sin(radians($1))]);
CREATE FUNCTION latitude(earth) RETURNS float8 IMMUTABLE STRICT PARALLEL SAFE
  RETURN degrees(asin(float8larger(float8smaller(($1 ~> 5) / earth(), 1), -1)));
CREATE FUNCTION longitude(earth) RETURNS float8 IMMUTABLE STRICT PARALLEL SAFE
  RETURN degrees(atan2($1 ~> 3, $1 ~> 1));
CREATE FUNCTION earth_distance(earth, earth) RETURNS float8 IMMUTABLE STRICT PARALLEL SAFE
  RETURN sec_to_gc($1 <-> $2);
CREATE FUNCTION earth_box(earth, float8) RETURNS cube IMMUTABLE STRICT PARALLEL SAFE
  RETURN cube_enlarge($1, gc_to_sec($2), 3);

CREATE FUNCTION geo_distance(point, point) RETURNS float8 IMMUTABLE STRICT PARALLEL SAFE
  RETURN 2 * 3958.747716::float8 * asin(float8smaller(1, sqrt(
    sin(radians($1[1] - $2[1]) / 2) ^ 2 +
    cos(radians($1[1])) * cos(radians($2[1])) * sin(radians($1[0] - $2[0]) / 2) ^ 2)));
CREATE OPERATOR <@> (FUNCTION = geo_distance, LEFTARG = point, RIGHTARG = point, COMMUTATOR = <@>);
)sql";

}  // namespace

ExtensionFiles EarthDistanceExtension() {
  return {.name = "earthdistance",
          .default_version = "1.2",
          .comment = "calculate great-circle distances on the surface of the Earth",
          .required = {"cube"},
          .is_relocatable = true,
          .scripts = {{"", "1.2"}},
          .built_in_script = kEarthScript};
}

}  // namespace helios::compute
