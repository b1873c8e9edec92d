public import ClusterModel
public import Primitives

extension UnitName {
    /// Whether a unit can change its node, unlike a clone instance.
    public static func isMovable(_ unit: ResourceName) -> Bool { resource(ofCopy: unit) == nil || isPromotion(unit) }
}
