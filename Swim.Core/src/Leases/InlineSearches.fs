namespace Swim.Core.Leases

open System.Collections.Generic

// A member can take a hundred thousand steps of leases during a scale-out, and each searches the voters many times. FSharp.Core's functions
// would allocate a closure for each search, and its equality would make two calls for each comparison. So the files of this folder use
// inlined functions with the same names and results.

[<AutoOpen>]
module internal Equality =

    let inline isSame (one: 'T) (other: 'T) : bool = EqualityComparer<'T>.Default.Equals(one, other)

[<RequireQualifiedAccess; CompilationRepresentation(CompilationRepresentationFlags.ModuleSuffix)>]
module internal Array =

    let inline forall ([<InlineIfLambda>] holds: 'T -> bool) (values: 'T[]) : bool =
        let mutable index = 0

        while index < values.Length && holds values[index] do
            index <- index + 1

        index = values.Length

    let inline contains (value: 'T) (values: 'T[]) : bool = System.Array.IndexOf<'T>(values, value) >= 0

    let inline tryFind ([<InlineIfLambda>] isWanted: 'T -> bool) (values: 'T[]) : 'T option =
        let mutable index = 0

        while index < values.Length && not (isWanted values[index]) do
            index <- index + 1

        if index < values.Length then Some values[index] else None

[<RequireQualifiedAccess; CompilationRepresentation(CompilationRepresentationFlags.ModuleSuffix)>]
module internal List =

    let inline forall ([<InlineIfLambda>] holds: 'T -> bool) (values: 'T list) : bool =
        let mutable rest = values

        while not rest.IsEmpty && holds rest.Head do
            rest <- rest.Tail

        rest.IsEmpty

    let inline exists ([<InlineIfLambda>] isWanted: 'T -> bool) (values: 'T list) : bool =
        not (forall (fun value -> not (isWanted value)) values)

    let contains (value: 'T) (values: 'T list) : bool = exists (fun other -> isSame other value) values
