namespace Swim.LeaseModel

open System.Text.Json

/// A value of the model.
type internal Value =
    | Number of number: int64
    | Text of text: string
    | Flag of flag: bool
    | Many of elements: Set<Value>
    | Record of fields: Map<string, Value>

[<AutoOpen>]
module internal Values =

    let record (fields: (string * Value) list) : Value = Record(Map fields)

    let many (elements: Value seq) : Value = Many(Set elements)

    let fieldsOf (value: Value) : Map<string, Value> =
        match value with
        | Record fields -> fields
        | _ -> failwith $"%A{value} is no record."

    let (?) (value: Value) (field: string) : Value = (fieldsOf value)[field]

    let numberOf (value: Value) : int64 =
        match value with
        | Number number -> number
        | _ -> failwith $"%A{value} is no number."

    let elementsOf (value: Value) : Value[] =
        match value with
        | Many elements -> Set.toArray elements
        | _ -> failwith $"%A{value} is no set."

    let isTrue (value: Value) : bool = value = Flag true

    /// The form of a trace, which tla/README.md describes.
    let rec toJson (value: Value) : string =
        let joined (parts: string seq) : string = String.concat "," parts

        match value with
        | Number number -> string<int64> number
        | Text text -> JsonSerializer.Serialize text
        | Flag flag -> if flag then "true" else "false"
        | Many elements -> "{\"set\":[" + joined (Seq.map toJson elements) + "]}"
        | Record fields ->
            "{" + joined [ for field in fields -> $"\"%s{field.Key}\":%s{toJson field.Value}" ] + "}"

    /// Reads what TLC has printed. The model has no sequences, so each list is a set.
    let rec ofJson (json: JsonElement) : Value =
        match json.ValueKind with
        | JsonValueKind.Number -> Number(json.GetInt64())
        | JsonValueKind.String -> Text(json.ToString())
        | JsonValueKind.Array -> many (Seq.map ofJson (json.EnumerateArray()))
        | JsonValueKind.Object ->
            record [ for field in json.EnumerateObject() -> field.Name, ofJson field.Value ]
        | _ -> Flag(json.GetBoolean())
