using System.ComponentModel.DataAnnotations;

namespace Orders;

public sealed class Order
{
    public static readonly string[] Products = ["Tea", "Coffee", "Cocoa"];

    [Required(ErrorMessage = "Name the customer.")]
    public string? Customer { get; set; }

    [Range(1, 99, ErrorMessage = "Order 1 to 99 pieces.")]
    public int Quantity { get; set; } = 1;

    public bool Express { get; set; }

    [Required(ErrorMessage = "Choose a product.")]
    public string? Product { get; set; }

    [Required(ErrorMessage = "Choose a day.")]
    public DateTime? Delivery { get; set; }
}
