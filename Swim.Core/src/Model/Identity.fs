namespace Swim.Core

/// The operations on identities that the protocol needs (R1). They are pure: the same arguments give the same
/// answer for as long as the process runs. Equal identities have the same address, and identities with the same
/// address have the same address hash.
type IIdentityOperations<'Id> =

    /// Whether the two identities are equal.
    abstract SameIdentity: left: 'Id * right: 'Id -> bool

    /// Whether the two identities have the same address (R1.1). A table keeps one record per address (R1.2).
    abstract SameAddress: left: 'Id * right: 'Id -> bool

    /// A hash of the address alone. It should be the same on every machine: members compare what they know by ranges
    /// of it (R16.1). One that differs between processes makes a sync send more than it needs to, and no more.
    abstract AddressHash: identity: 'Id -> int

    /// A hash of the whole identity that is the same on every machine (R16.1).
    abstract Fingerprint: identity: 'Id -> uint64

    /// A new identity for the same address that wins over this one, or none if this kind of identity cannot be
    /// renewed.
    abstract Renew: identity: 'Id -> 'Id voption

    /// A new identity for the same address that wins over this one and over `rival`, an identity with the same
    /// address that wins over this one; or none if there is none (R13.5).
    abstract RenewAbove: identity: 'Id * rival: 'Id -> 'Id voption

    /// Whether `identity` wins over `other`, a different identity with the same address. Exactly one of the two
    /// wins, whichever of the two is asked; otherwise members may disagree permanently.
    abstract WinsAddressConflict: identity: 'Id * other: 'Id -> bool

/// The comparisons that each update takes, by reference: a copy of a large identity costs more than they do.
[<AbstractClass; AllowNullLiteral>]
type internal IdentityComparer<'Id>() =

    /// As `IIdentityOperations.SameIdentity`.
    abstract IsSame: left: inref<'Id> * right: inref<'Id> -> bool

    /// As `IIdentityOperations.SameAddress`.
    abstract HasSameAddress: left: inref<'Id> * right: inref<'Id> -> bool

    /// As `IIdentityOperations.AddressHash`.
    abstract HashOf: identity: inref<'Id> -> int

    /// As `IIdentityOperations.Fingerprint`.
    abstract FingerprintOf: identity: inref<'Id> -> uint64

    /// The operations themselves if they can compare by reference, or else a comparer that asks them.
    static member Of(identities: IIdentityOperations<'Id>) : IdentityComparer<'Id> =
        match box identities with
        | :? IdentityComparer<'Id> as comparer -> comparer
        | _ -> AskingComparer identities

and [<Sealed>] internal AskingComparer<'Id>(identities: IIdentityOperations<'Id>) =
    inherit IdentityComparer<'Id>()
    override _.IsSame(left, right) = identities.SameIdentity(left, right)
    override _.HasSameAddress(left, right) = identities.SameAddress(left, right)
    override _.FingerprintOf identity = identities.Fingerprint identity
    override _.HashOf identity = identities.AddressHash identity
