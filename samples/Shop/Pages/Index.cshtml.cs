using System.ComponentModel.DataAnnotations;
using System.Security.Claims;
using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.Authentication.Cookies;
using Microsoft.AspNetCore.Mvc;
using Microsoft.AspNetCore.Mvc.RazorPages;

namespace Shop.Pages;

/// <summary>The shop's only page. Razor Pages checks the antiforgery token of each of its forms.</summary>
public sealed class IndexModel(Catalog catalog, Instance instance) : PageModel
{
    /// <summary>The outcome of the last form, which a protected cookie carries across the redirect.</summary>
    [TempData]
    public string? Notice { get; set; }

    public bool IsLoggedIn => User.Identity?.IsAuthenticated == true;

    public PriceList PriceList { get; private set; } = null!;

    public async Task OnGetAsync(CancellationToken stop) => PriceList = await catalog.GetPricesAsync(stop);

    // A real login checks a password.
    public async Task<IActionResult> OnPostLogInAsync([StringLength(20)] string name)
    {
        if (!ModelState.IsValid)
        {
            return RedirectWith("Enter a name of at most 20 characters.");
        }

        var identity = new ClaimsIdentity(
            [new Claim(ClaimTypes.Name, name), new Claim(ClaimTypes.NameIdentifier, name)],
            CookieAuthenticationDefaults.AuthenticationScheme
        );
        await HttpContext.SignInAsync(new ClaimsPrincipal(identity));
        return RedirectWith($"{instance.Name} logged you in.");
    }

    public async Task<IActionResult> OnPostLogOutAsync()
    {
        await HttpContext.SignOutAsync();
        return RedirectWith($"{instance.Name} logged you out.");
    }

    public async Task<IActionResult> OnPostPriceAsync(
        string product,
        [Required, Range(0.01, 9999)] decimal? price
    )
    {
        if (!IsLoggedIn)
        {
            return RedirectWith("Log in to change a price.");
        }

        if (!ModelState.IsValid || !Catalog.Has(product))
        {
            return RedirectWith("Choose a product, and enter a price between 0.01 and 9999.");
        }

        await catalog.SetPriceAsync(product, price!.Value);
        return RedirectWith($"{instance.Name} saved the price.");
    }

    private RedirectToPageResult RedirectWith(string notice)
    {
        Notice = notice;
        return RedirectToPage();
    }
}
