// Reads PostgreSQL's parse tree: nodes by their tags, and strings and lists without nulls.
#pragma once

#include <cstddef>
#include <span>
#include <string_view>

extern "C" {
#include <postgres.h>
// The others need that one first.
#include <nodes/parsenodes.h>
}

// Macros of PostgreSQL that would change our code or the standard library's.
#undef Max
#undef Min
#undef _
#undef foreach
#undef fprintf
#undef gettext
#undef dgettext
#undef ngettext
#undef dngettext
#undef printf
#undef qsort
#undef snprintf
#undef sprintf
#undef strerror
#undef vfprintf
#undef vprintf
#undef vsnprintf
#undef vsprintf

namespace helios::sql::pg {

using Node = ::Node;

// The items of a list. PostgreSQL's empty list is null.
struct Nodes : std::span<const Node* const> {
  Nodes() = default;
  Nodes(const ::List* list)  // NOLINT(google-explicit-constructor): a view, as string_view is.
      : span(list != nullptr ? reinterpret_cast<const Node* const*>(list->elements) : nullptr,
             static_cast<size_t>(list_length(list))) {}
};
static_assert(sizeof(::ListCell) == sizeof(void*));

inline std::string_view Str(const char* text) { return text != nullptr ? text : ""; }

// T_Invalid for a null, which lists may hold.
inline ::NodeTag TagOf(const Node* node) { return node != nullptr ? node->type : T_Invalid; }

// Requires: the node has the tag of T.
template <typename T>
const T* As(const Node* node) {
  return reinterpret_cast<const T*>(node);
}
template <typename T>
const Node* NodeOf(const T* node) {
  return reinterpret_cast<const Node*>(node);
}

// The text of a String node, else nothing.
inline std::string_view StringOf(const Node* node) {
  return TagOf(node) == T_String ? Str(As<::String>(node)->sval) : "";
}

inline Nodes ItemsOf(const Node* node) {
  return TagOf(node) == T_List ? As<::List>(node) : nullptr;
}

// The Integer, Float, Boolean, String or BitString in a constant; null for NULL.
inline const Node* ValueOf(const ::A_Const& constant) {
  return constant.isnull ? nullptr : &constant.val.node;
}

}  // namespace helios::sql::pg
