// RunContext: per-run data for the equality, fingerprint, text and JSON of a value.
#ifndef STAMPEDE_CORE_RUN_CONTEXT_H_
#define STAMPEDE_CORE_RUN_CONTEXT_H_

namespace stampede {

// The run that a value belongs to. The framework passes it to Fingerprint, Equal, Show, ToJson and
// FromJson, which pass it to members that accept it (core/fields.h lists them). It is empty. It is
// reserved for data that a run's values share, such as a store that messages refer to instead of
// carrying their contents, or an adapter for uncopyable code that is compared by its output.
//
// Passed by reference, and valid only during the call.
struct RunContext {};

}  // namespace stampede

#endif  // STAMPEDE_CORE_RUN_CONTEXT_H_
